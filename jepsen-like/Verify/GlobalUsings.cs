global using System.Globalization;
global using Keelson.Simulation.Checking;
