namespace Keelson.Mutants;

/// <param name="Steps">See <see cref="MutantSwitch"/>.</param>
internal sealed record TestOutcome(bool Passed, double Seconds, long Steps, HashSet<int> Reached);
