namespace Keelson.Cel.Tests;

/// <summary>Goal: what would take minutes, gigabytes or the whole stack is refused, and says why.</summary>
public sealed class LimitTests
{
    private static readonly string Doubled = "[dyn(l)]" + Repeat(".map(x, dyn([x, x]))", 60);

    private static IEnumerable<TestCaseData> TooLarge() =>
        new (string Name, string Source, string Error)[]
        {
            ("length", $"'{Repeat("😀", 99_999)}'", "code point size exceeds limit: size: 100001, limit 100000"),
            ("parentheses", Repeat("(", 50_000), "expression recursion limit exceeded: 250"),
            ("lists", Repeat("[", 251) + Repeat("]", 251), "expression recursion limit exceeded: 250"),
            ("conditionals", Repeat("true ? 1 : ", 5_000) + "1", "expression recursion limit exceeded: 250"),
            ("sums", Repeat("1 + ", 20_000) + "1", "max recursion depth exceeded"),
            ("fields", "d" + Repeat(".a", 40_000), "max recursion depth exceeded"),
            ("macros", "d.?a" + Repeat(".optMap(x, x)", 60), "more than 200000 nodes"),
            ("types", "l" + Repeat(".map(x, {x: x})", 60), "the types in the expression are too complex"),
            ("int", Repeat("9", 90_000), "invalid int literal"),
            ("double", "1e" + Repeat("9", 90_000), "invalid double literal"),
            ("mistakes", Repeat("#", 90_000), "89901 more errors were truncated"),
            ("pattern", $"s.find('{Repeat("(", 2_000)}')", "expression nests too deeply"),
            ("repeats", $"s.find('{Repeat("a{1000}", 300)}')", "expression too large"),
        }.Select(static entry => new TestCaseData(entry.Source, entry.Error).SetArgDisplayNames(entry.Name));

    private static IEnumerable<TestCaseData> TooExpensive() =>
        new (string Name, string Source)[]
        {
            ("loops", Repeat("l.all(x, ", 30) + "true" + Repeat(")", 30)),
            ("range", "lists.range(9223372036854775807)"),
            ("equality", $"{Doubled} == {Doubled}"),
            ("flatten", $"{Doubled}.flatten(100)"),
            ("format", $"'%s'.format({Doubled})"),
            ("text", "[s]" + Repeat(".map(x, x + x)", 60)),
            ("text of dyn", "[d.s]" + Repeat(".map(x, x + x)", 60)),
            ("list", "[l]" + Repeat(".map(x, x + x)", 60)),
            ("replace", "[s]" + Repeat(".map(x, x.replace('', x))", 4)),
            ("join", $"lists.range(10000).map(x, '').join('{Repeat("a", 90_000)}')"),
            ("search", "[s]" + Repeat(".map(x, x + x)", 10) + $".all(x, !matches(x, '{Repeat(".{1000}", 100)}!'))"),
        }.Select(static entry => new TestCaseData(entry.Source).SetArgDisplayNames(entry.Name));

    [TestCaseSource(nameof(TooLarge))]
    public void Source_BeyondALimit_IsRefused(string source, string error) =>
        Assert.That(OnSmallStack(() => Sample.Environment.Compile(source).Error), Does.Contain(error));

    [TestCaseSource(nameof(TooExpensive))]
    [Category("Long")]
    public void Evaluation_ThatWouldNotEnd_IsStopped(string source)
    {
        // With a tenth of the work, so that the test is quick.
        const long Work = CelProgram.WorkMax / 10;
        var budget = new CelBudget(0);
        budget.Spend(0, budget.WorkLeft - Work);
        CelProgram program = Sample.Compile(source);
        long before = GC.GetAllocatedBytesForCurrentThread();
        CelResult result = program.Evaluate(Sample.Bindings(), budget);

        Assert.That(
            (result.IsTooExpensive, result.Error),
            Is.EqualTo((true, "operation cancelled: actual cost limit exceeded")));
        Assert.That(GC.GetAllocatedBytesForCurrentThread() - before, Is.LessThan(8 * Work));
    }

    [Test]
    public void Source_AtTheLimits_IsEvaluated()
    {
        string[] sources =
        [
            Repeat("!(", 248) + "d.t" + Repeat(")", 248), Repeat("i + ", 249) + "i == 1750",
            Repeat("i < 0 || ", 10_000) + "true", Repeat("[1].all(x, ", 240) + "true" + Repeat(")", 240),
            $"size([{Repeat("i,", 45_000)}]) == 45000", Repeat("!", 90_000) + "true",
        ];
        Assert.That(
            sources.Select(static source => OnSmallStack(() => Sample.Show(Sample.Evaluate(source).Value))),
            Is.All.EqualTo("true"));
    }

    [Test]
    public void Value_NestedDeeperThanTheStack_StopsTheEvaluation()
    {
        string deep = "[d]" + Repeat($".map(x, dyn({Repeat("[", 200)}x{Repeat("]", 200)}))", 200);
        Assert.That(OnSmallStack(() => Sample.Evaluate($"{deep}.all(x, x == x)").IsTooExpensive));
    }

    [Test]
    public void Budget_OfManyCheapEvaluationsWithMuchWork_RunsOut()
    {
        CelProgram program = Sample.Compile("[dyn(l)]" + Repeat(".map(x, dyn([x, x]))", 14) + ".all(x, x == x)");
        var budget = new CelBudget(100_000);
        budget.Spend(0, CelProgram.WorkMax);
        for (int round = 0; round < 20 && !budget.IsExceeded; round++)
        {
            program.Evaluate(Sample.Bindings(), budget);
        }

        Assert.That((budget.IsExceeded, budget.CostLeft > 0), Is.EqualTo((true, true)));
    }

    [Test]
    public async Task Evaluations_ThatAllocateMuch_RunOneAtATime()
    {
        const long Characters = 10_000_000;
        using var second = new ManualResetEventSlim();
        var first = new CostTracker(long.MaxValue, CelProgram.WorkMax);
        first.AllocateText(Characters);
        Task other = Task.Run(() =>
        {
            var tracker = new CostTracker(long.MaxValue, CelProgram.WorkMax);
            tracker.AllocateText(Characters);
            second.Set();
            tracker.End();
        });
        bool hasRunBeside = second.Wait(TimeSpan.FromMilliseconds(100));
        first.End();
        await other;

        Assert.That((hasRunBeside, second.IsSet), Is.EqualTo((false, true)));
    }

    [Test]
    public void Variables_ThatTogetherKeepTooMuch_StopTheEvaluation()
    {
        CelProgram large = Sample.Compile($"'{Repeat("a", 2000)}'.replace('', s + '{Repeat("a", 2000)}')");
        var budget = new CelBudget(CelBudget.ForRules);
        var variables = new CelVariables(
            Enumerable.Range(0, 10).ToDictionary(static index => $"v{index}", _ => large), Sample.Bindings(), budget);

        Assert.That(variables.Find(new CelString("v0")), Is.InstanceOf<CelString>());
        Assert.Throws<EvaluationStoppedException>(() => _ = variables.Keys.Select(variables.Find).ToList());
        Assert.That(budget.IsExceeded, Is.False);
    }

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    /// <summary>The threads of the pool have at least as much.</summary>
    private static T OnSmallStack<T>(Func<T> work)
    {
        var task = new Task<T>(work);
        var thread = new Thread(() => task.RunSynchronously(TaskScheduler.Default), 1536 << 10);
        thread.Start();
        thread.Join();
        return task.Result;
    }
}
