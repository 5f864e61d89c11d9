using System.Text.RegularExpressions;
using Keelson.Compatibility.Kubectl;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Responses;

/// <summary>
/// Goal: thousands of recorded requests get the same responses as from the real kube-apiserver; every difference is
/// listed with its reason. The recordings are not part of this repository; without them the tests are ignored.
/// </summary>
[Parallelizable(ParallelScope.Children)]
public sealed partial class RecordedResponsesTests
{
    private const string MasterToken = "secret-of-admin";

    /// <summary>Of the responses that count.</summary>
    private const double EqualShareMin = 0.98;

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(5);

    [TestCase("create")]
    [TestCase("accepted")]
    [TestCase("refused")]
    [TestCase("refused-rules")]
    [TestCase("refused-types")]
    [TestCase("refused-cluster")]
    [TestCase("update")]
    [TestCase("update-fields")]
    [TestCase("read")]
    [TestCase("tables")]
    [TestCase("access")]
    [TestCase("services")]
    [TestCase("crd")]
    [TestCase("apply")]
    [TestCase("admission")]
    public void Requests_OfARecording_AreAnsweredAsByKubernetes(string recording)
    {
        string recordings = ReferenceFiles.Require("kubernetes-1.34-answers");
        string replay = ReferenceFiles.Require("../tools/replay-answers");
        using ApiServerProcess server = ApiServerProcess.Start("--emulated-version=1.34");
        // Only this recording has managedFields.
        string[] wrapper = recording == "apply" ? [PeerPrograms.TestData("answers/unordered.py")] : [];
        ProcessResult result = RunningCommand.Run(
            PeerPrograms.Python,
            [
                .. wrapper, replay, $"https://{server.EndPoint}", MasterToken,
                "--skip-text", "--show", "100000", WithPause(Path.Combine(recordings, $"{recording}.jsonl")),
            ],
            deadline: Deadline);
        Match summary = Summary().Match(result.Output);
        Assert.That(summary.Success, Is.True, result.Errors);
        Judge(recording, Differences(result.Output), int.Parse(summary.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    /// <summary>One recording expects a new definition to be established without waiting for that.</summary>
    private static string WithPause(string file)
    {
        const string Id = "\"customresourcedefinitions-apiextensionsv1-patch-label\"";
        string text = File.ReadAllText(file);
        if (!text.Contains(Id, StringComparison.Ordinal))
        {
            return file;
        }

        string copy = Path.Combine(TestContext.CurrentContext.TestDirectory, Path.GetFileName(file));
        File.WriteAllText(copy, text.Replace(Id, $"{Id},\"pauseMs\":3000", StringComparison.Ordinal));
        return copy;
    }

    private static void Judge(string recording, Dictionary<string, string> differences, int equal)
    {
        var known = new KnownDifferences(recording, File.ReadLines(PeerPrograms.TestData("answers/differences.txt")));
        int counted = equal + differences.Keys.Count(id => known.Find(id) != false);
        double share = equal / (double)counted;
        TestContext.Out.WriteLine($"{recording}: {share:P1} of {counted} answers are equal");
        Assert.Multiple(() =>
        {
            Assert.That(
                differences.Where(each => known.Find(each.Key) is null).Select(each => each.Value), Is.Empty,
                "answers differ and are not on the list");
            Assert.That(known.Without(differences.Keys), Is.Empty, "entries of the list that no answer needs any more");
            Assert.That(share, Is.GreaterThanOrEqualTo(EqualShareMin));
        });
    }

    /// <summary>Parses the tool's output: the differing answers by the requests' ids.</summary>
    private static Dictionary<string, string> Differences(string output) => output.Split('\n')
        .Where(line => line.StartsWith("  ", StringComparison.Ordinal))
        .ToDictionary(line => line[2..line.IndexOf(" (", StringComparison.Ordinal)], line => line.Trim());

    [GeneratedRegex(@"\.jsonl: (\d+) equal, \d+ differ")]
    private static partial Regex Summary();
}
