# The drawing of the attic is twice as fine, shifted, and turned by a quarter.
levels:
  ground:
    fiducials: [[0, 0, a], [100, 0, b]]
    measurements: [[0, 1, {distance: [3, 10]}]]
    vertices:
      - [0, 50, 0, door]
      - [100, 50, 0, cabin]
    lanes:
      - [0, 1, {bidirectional: [4, true], graph_idx: [2, 0]}]
  attic:
    fiducials: [[500, 100, a], [500, 300, b]]
    vertices:
      - [400, 300, 0, cabin]
      - [320, 300, 0, 007]
    lanes:
      - [0, 1, {bidirectional: [4, false], graph_idx: [2, 1]}]
lifts:
  main: {x: 100, y: 50, yaw: 0, width: 2, depth: 2, level_doors: {ground: [front], attic: [front]}}
