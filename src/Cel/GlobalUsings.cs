global using System.Globalization;
global using Keelson.Cel.Types;
global using Keelson.Cel.Values;
