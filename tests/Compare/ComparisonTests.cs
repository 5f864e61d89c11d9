using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Compare.Generators;
using Keelson.Compare.Running;
using Keelson.Servers;
using NUnit.Framework;

namespace Keelson.Compare;

/// <summary>Goal: fixed differences stay fixed, and the comparison finds new ones. Needs no kube-apiserver.</summary>
[Category("Slow")]
internal sealed class ComparisonTests
{
    private TestServer _server;
    private TestServer _other;
    private HttpMessageInvoker _http;
    private HttpMessageInvoker _otherHttp;

    private ComparedServer Server => new(_http, new Uri(_server.Address));

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        (_server, _other) =
            (await TestServer.StartAsync(DescribedKinds.Version), await TestServer.StartAsync(DescribedKinds.Version));
        (_http, _otherHttp) = (_server.ConnectPlainly(), _other.ConnectPlainly());
        await Server.PrepareAsync();
        await new ComparedServer(_otherHttp, new Uri(_other.Address)).PrepareAsync();
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _http.Dispose();
        _otherHttp.Dispose();
        await _server.DisposeAsync();
        await _other.DisposeAsync();
    }

    [Test]
    public async Task RecordedCases_GetTheResponsesOfKubernetes()
    {
        RecordedCase[] cases =
            [.. EmbeddedFiles.Named("cases/").Select(EmbeddedFiles.Read).SelectMany(RecordedCase.Parse)];
        List<string> failed = [];
        foreach (RecordedCase recorded in cases)
        {
            // Whether a write changes a time depends on the second in which it happens.
            List<Mismatch> found;
            int runs = 0;
            do
            {
                JsonNode response = await CaseRun.ReplayAsync(Server, recorded.Steps);
                found = Mismatch.Find(recorded.Steps[^1], recorded.Expected!, response);
                found.RemoveAll(mismatch => mismatch.IsWording && recorded.IsReworded);
            }
            while (found.Count > 0 && found.TrueForAll(static mismatch => mismatch.IsAboutTimes) && ++runs < 10);
            failed.AddRange(found.Select(mismatch => $"{recorded.Steps[^1]}\n{mismatch}"));
        }

        Assert.That(cases, Is.Not.Empty);
        Assert.That(failed, Is.Empty, string.Join('\n', failed));
    }

    [Test]
    public async Task Run_PlantedDifference_IsFoundAndShrunk()
    {
        using var faulty = new HttpMessageInvoker(new LostPatches(_otherHttp));
        using var cases = new StringWriter();
        var findings = new Findings(TextWriter.Null, cases);
        var comparison = new Comparison(Server, new ComparedServer(faulty, new Uri(_other.Address)), findings);
        var seeded = new SeededCases("configmaps");
        for (int seed = 0; seed < 50 && findings.Count == 0; seed++)
        {
            await comparison.RunAsync(seeded.Make(seed), $"seed {seed}");
        }

        IReadOnlyList<Step> steps = RecordedCase.Parse(cases.ToString()).First().Steps;
        Assert.That(steps, Has.Count.InRange(2, 3), cases.ToString());
        Assert.That(steps[^1].ContentType, Is.EqualTo(Step.MergePatch));
        Assert.That(steps.Sum(static step => step.Body.Tree().Count), Is.LessThan(25), cases.ToString());
    }

    [Test]
    public async Task Sweep_OneRuleIsMissing_FindsThatAndNothingElse()
    {
        using var faulty = new HttpMessageInvoker(new MissingMinimum(_otherHttp));
        using var cases = new StringWriter();
        var findings = new Findings(TextWriter.Null, cases);
        var comparison = new Comparison(Server, new ComparedServer(faulty, new Uri(_other.Address)), findings);
        foreach (SweptSteps steps in new FieldSweep("leases").Make())
        {
            await comparison.RunAsync(steps, steps.Resource);
        }

        Assert.That(
            RecordedCase.Parse(cases.ToString()).Select(static found => found.Steps[^1].Body.Text()),
            Is.Not.Empty.And.All.Contains("\"leaseTransitions\":-1"),
            cases.ToString());
    }

    [TestCase("services")]
    [TestCase(SeededCases.Custom)]
    public async Task Run_TwoEqualServers_FindsNothing(string resource)
    {
        using var log = new StringWriter();
        var findings = new Findings(log, TextWriter.Null);
        var comparison = new Comparison(Server, new ComparedServer(_otherHttp, new Uri(_other.Address)), findings);
        var seeded = new SeededCases(resource);
        for (int seed = 0; findings.Successes < 30; seed++)
        {
            await comparison.RunAsync(seeded.Make(seed), $"seed {seed}");
        }

        Assert.That(findings.Count, Is.Zero, log.ToString());
    }

    /// <summary>Lets a negative leaseTransitions pass in a new lease.</summary>
    private sealed class MissingMinimum(HttpMessageInvoker server) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request is { Method.Method: "POST", Content: { } content })
            {
                string body = await content.ReadAsStringAsync(cancellationToken);
                request.Content = Encodings.Encode(body.Replace("Transitions\":-1", "Transitions\":1"), Step.Json);
            }

            return await server.SendAsync(request, cancellationToken);
        }
    }

    /// <summary>Empties every merge patch that names data.</summary>
    private sealed class LostPatches(HttpMessageInvoker server) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.Content?.Headers.ContentType?.MediaType == Step.MergePatch
                && JsonNode.Parse(await request.Content.ReadAsStringAsync(cancellationToken)).At("data") is not null)
            {
                request.Content = Encodings.Encode("{}", Step.MergePatch);
            }

            return await server.SendAsync(request, cancellationToken);
        }
    }
}
