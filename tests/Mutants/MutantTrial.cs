using System.Text.RegularExpressions;

namespace Keelson.Mutants;

/// <summary>Runs the tests that reach a mutant, the most promising first, until one fails or time is up.</summary>
internal sealed class MutantTrial(HostedSuite suite, double secondsMax)
{
    private static readonly TimeSpan FirstPatience = TimeSpan.FromMinutes(2);

    private readonly List<MeasuredTest> _tests = [];

    /// <summary>Runs each wanted test without a mutant, to learn what it reaches and costs.</summary>
    public void Measure(string wanted)
    {
        foreach ((int index, string name) in suite.Start().Index().Where(test => Regex.IsMatch(test.Item, wanted)))
        {
            var order = new TestOrder(index, MutantSwitch.None, long.MaxValue, ListsMutants: true);
            TestOutcome outcome = suite.Run(order, FirstPatience);
            if (outcome.Passed)
            {
                _tests.Add(new MeasuredTest(index, name, outcome));
            }
            else
            {
                Console.WriteLine($"left out, because it fails without a mutant: {name}");
            }
        }

        Console.WriteLine($"{_tests.Count} tests take {_tests.Sum(static test => test.Seconds):F0} s");
    }

    /// <summary>Returns the name of a test that notices the mutant, or null.</summary>
    public string? FindFailingTest(Mutant mutant)
    {
        double seconds = 0;
        foreach (MeasuredTest test in _tests.Where(test => test.First.Reached.Contains(mutant.Id))
            .OrderByDescending(static test => test.Promise))
        {
            if (seconds > 0 && seconds + test.Seconds > secondsMax)
            {
                continue;
            }

            seconds += test.Seconds;
            test.Tries++;
            if (Notices(test, mutant))
            {
                test.Failures++;
                return test.Name;
            }
        }

        return null;
    }

    /// <summary>A failure counts only if the test then passes, as an earlier mutant may have done harm.</summary>
    private bool Notices(MeasuredTest test, Mutant mutant)
    {
        if (Passes(test, mutant.Id))
        {
            return false;
        }

        if (Passes(test, MutantSwitch.None))
        {
            return true;
        }

        suite.Start();
        bool fails = !Passes(test, mutant.Id);
        suite.Start();
        return fails && Passes(test, MutantSwitch.None);
    }

    private bool Passes(MeasuredTest test, int mutant)
    {
        var order = new TestOrder(test.Index, mutant, (100 * test.First.Steps) + 10_000_000, ListsMutants: false);
        TestOutcome outcome = suite.Run(order, TimeSpan.FromSeconds(10 + (5 * test.First.Seconds)));
        if (outcome.Passed)
        {
            // The first run has also compiled the code.
            test.Seconds = Math.Min(test.Seconds, outcome.Seconds);
        }

        return outcome.Passed;
    }

    private sealed record MeasuredTest(int Index, string Name, TestOutcome First)
    {
        public double Seconds { get; set; } = First.Seconds;

        public int Tries { get; set; }

        public int Failures { get; set; }

        /// <summary>The mutants that it is expected to notice in a second.</summary>
        public double Promise => (Failures + 0.2) / (Tries + 1) / Seconds;
    }
}
