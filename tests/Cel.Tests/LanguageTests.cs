using Keelson.Cel.Costs;

namespace Keelson.Cel.Tests;

/// <summary>
/// Goal: results, messages and costs are Kubernetes'. testdata/expressions.txt has expressions, each with a line on
/// what Kubernetes 1.34 makes of it: errors, or the type, the estimate, the cost and the result.
/// </summary>
public sealed class LanguageTests
{
    [Test]
    public void Expressions_OfEachKind_GiveWhatKubernetesGives()
    {
        string[][] cases =
            [.. File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "testdata", "expressions.txt")).Chunk(2)];
        Assert.That(cases, Has.Length.GreaterThan(100));
        Assert.Multiple(() =>
        {
            foreach (string[] pair in cases)
            {
                Assert.That($"    {Describe(pair[0])}", Is.EqualTo(pair[1]), pair[0]);
            }
        });
    }

    [Test]
    public void Error_OnALaterLine_IsShownWithThatLine() => Assert.That(
        Sample.Environment.Compile("true &&\n\t'é' == nope").Error,
        Is.EqualTo(
            "ERROR: <input>:2:9: undeclared reference to 'nope' (in container '')\n |  'é' == nope\n | ..．.....^"));

    private static string Describe(string source)
    {
        CelCompilation compiled = Sample.Environment.Compile(source);
        if (compiled.Program is not { } program)
        {
            return string.Join(" / ", compiled.Errors.Select(static error => error.Split('\n')[0]));
        }

        Estimate estimate = program.EstimateCost(static path => new Estimate(0, (ulong)(100 / path.Length)));
        CelResult result = program.Evaluate(Sample.Bindings(), new CelBudget(CelBudget.ForRules));
        return $"{program.OutputType} {estimate.Min}..{estimate.Max} {result.Cost} {Sample.Show(result.Value)}";
    }
}
