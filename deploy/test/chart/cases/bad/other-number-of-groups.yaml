# this cluster was created with 1 groups, and the chart cannot change that to 3 groups
# upgrade
groups: 3
