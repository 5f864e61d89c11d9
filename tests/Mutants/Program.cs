// Tries the mutants that eng/stryker.sh has made. Stryker's own runners start a process or run all covering tests for
// each mutant, which is too slow for two cores. This one keeps its process, and stops at the first test that fails.
// usage: LIBRARY FOLDER SECONDS TESTS     SECONDS of tests for each mutant; TESTS is a regular expression of names
using Keelson.Mutants;

if (args is [SuiteHost.Verb, var hosted])
{
    SuiteHost.Serve(hosted);
    return 0;
}

(string library, string folder) = (args[0], args[1]);
MutantSwitch.Install($"{folder}/Keelson.{library}.dll", $"{folder}/suite/Keelson.{library}.dll");
IReadOnlyList<Mutant> mutants = Mutant.ReadReport($"{folder}/reports/mutation-report.json");
var score = new MutantScore($"{folder}/noticed.tsv", $"tests/{library}.Tests/equivalent-mutants.txt");
using var suite = new HostedSuite(Path.GetFullPath($"{folder}/suite/Keelson.{library}.Tests.dll"));
var trial = new MutantTrial(suite, double.Parse(args[2], CultureInfo.InvariantCulture));
trial.Measure(args[3]);
Mutant[] left = [.. mutants.Where(score.IsOpen)];
for (int index = 0; index < left.Length; index++)
{
    if (index % 100 == 0)
    {
        Console.WriteLine($"{DateTime.Now:T} {left.Length - index} mutants are left to try");
    }

    if (trial.FindFailingTest(left[index]) is { } test)
    {
        score.AddNoticed(left[index], test);
    }
}

return score.Report(mutants) ? 0 : 1;
