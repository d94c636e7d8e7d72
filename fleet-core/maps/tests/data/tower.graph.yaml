building_name: tower
levels:
  attic:
    lanes: [[0, 1, &plain {}]]
    vertices:
      - [10.0, -5.0, {name: cabin, lift: main}]
      - [10.0, -9.0, {name: '007'}]
  ground:
    lanes: [[0, 1, *plain], [1, 0, *plain]]
    vertices:
      - [0.0, -5.0, {name: door}]
      - [10.0, -5.0, {name: cabin, lift: main}]
