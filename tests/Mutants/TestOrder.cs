namespace Keelson.Mutants;

/// <param name="Test">Its index among the suite's names.</param>
/// <param name="ListsMutants">Whether the outcome is to say which mutants the test has reached.</param>
internal sealed record TestOrder(int Test, int Mutant, long StepsMax, bool ListsMutants);
