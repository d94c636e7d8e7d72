<?xml version="1.0" encoding="UTF-8"?>
<model version="7.0.0" name="triangle">
  <point name="a" positionX="0" positionY="0" vehicleOrientationAngle="NaN"/>
  <point name="b" positionX="4000" positionY="0" vehicleOrientationAngle="90.0"/>
  <point name="c" positionX="4000" positionY="3000"/>
  <path name="ab" sourcePoint="a" destinationPoint="b" length="4500" maxVelocity="1000" maxReverseVelocity="0"/>
  <path name="bc" sourcePoint="b" destinationPoint="c" length="3000" maxVelocity="900" maxReverseVelocity="500"/>
  <path name="ca" sourcePoint="c" destinationPoint="a" length="5000" maxVelocity="1000" locked="true"/>
  <location name="R&amp;D" locked="false"><link point="b"/></location>
  <block name="crossing"><member name="b"/></block>
</model>
