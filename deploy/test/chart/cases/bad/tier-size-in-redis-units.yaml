# /tier/size

tier: {size: 1gb}
