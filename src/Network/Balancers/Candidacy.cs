namespace Keelson.Network.Balancers;

/// <summary>A node's place among those that can hold an address.</summary>
/// <param name="Rank">How many nodes come before it.</param>
internal readonly record struct Candidacy(int Rank, NodeFitness Fitness);
