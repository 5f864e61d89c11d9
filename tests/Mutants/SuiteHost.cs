using System.Diagnostics;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using NUnit.Framework.Api;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Keelson.Mutants;

/// <summary>
/// The process that runs the tests, which a mutant may crash or hang. It prints their names, and then answers each line
/// with an order by one with its outcome.
/// </summary>
internal static class SuiteHost
{
    public const string Verb = "host";

    public static void Serve(string path)
    {
        using var output = new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true };
        Console.SetOut(TextWriter.Null);
        var runner = new NUnitTestAssemblyRunner(new DefaultTestAssemblyBuilder());
        ITest[] tests = [.. CasesOf(runner.Load(Load(path), new Dictionary<string, object>()))];
        output.WriteLine(JsonSerializer.Serialize(tests.Select(static test => test.FullName)));
        while (Console.ReadLine() is { } line)
        {
            TestOrder order = JsonSerializer.Deserialize<TestOrder>(line)!;
            long began = Stopwatch.GetTimestamp();
            MutantSwitch.Begin(order.Mutant, order.StepsMax);
            ITestResult result = runner.Run(
                TestListener.NULL, TestFilter.FromXml($"<filter><id>{tests[order.Test].Id}</id></filter>"));
            output.WriteLine(JsonSerializer.Serialize(new TestOutcome(
                result.ResultState.Status != TestStatus.Failed,
                Stopwatch.GetElapsedTime(began).TotalSeconds,
                MutantSwitch.Steps,
                order.ListsMutants ? [.. MutantSwitch.ReachedMutants] : [])));
        }

        // A mutant may have left threads behind.
        Environment.Exit(0);
    }

    private static IEnumerable<ITest> CasesOf(ITest test) => test switch
    {
        { RunState: not RunState.Runnable } => [],
        { IsSuite: true } => test.Tests.SelectMany(CasesOf),
        _ => [test],
    };

    private static Assembly Load(string path)
    {
        var resolver = new AssemblyDependencyResolver(path);
        AssemblyLoadContext.Default.Resolving += (context, name) =>
            resolver.ResolveAssemblyToPath(name) is { } found ? context.LoadFromAssemblyPath(found) : null;
        return AssemblyLoadContext.Default.LoadFromAssemblyPath(path);
    }
}
