using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Compare.Generators;

namespace Keelson.Compare.Running;

/// <summary>Sends cases to both servers, and shrinks the first difference of each signature.</summary>
internal sealed class Comparison(ComparedServer upstream, ComparedServer keelson, Findings findings)
{
    /// <summary>Go starts at one of eight places in a small map, so a rare order takes many runs to appear.</summary>
    private const int RepeatsMax = 24;

    /// <summary>The runs to spend on shrinking a case.</summary>
    public int Tries { get; init; } = 300;

    /// <summary>
    /// Only a request that Keelson alone refuses counts. Conflicts do not: they follow from earlier differences in
    /// resource versions and field managers.
    /// </summary>
    public bool FindsOnlyRefusals { get; init; }

    public async Task RunAsync(IStepSource generator, string origin)
    {
        foreach ((Mismatch mismatch, RecordedCase found) in await ExploreAsync(generator, origin))
        {
            if (!findings.IsKnown(origin, mismatch))
            {
                await ShrinkAsync(found.Steps, mismatch, origin);
            }
        }
    }

    public async Task ReplayAsync(IReadOnlyList<Step> steps, string origin)
    {
        findings.Requests += steps.Count;
        JsonNode[] responses = await SendAsync(steps);
        foreach (Mismatch mismatch in Find(steps[^1], responses, origin))
        {
            await ShrinkAsync(steps, mismatch, origin);
        }
    }

    private static bool IsSuccess(JsonNode response) => (int)response["code"]! is >= 200 and < 300;

    /// <summary>The differences that count. Differences in wording are only logged.</summary>
    private List<Mismatch> Find(Step step, JsonNode[] responses, string origin)
    {
        bool isNewRefusal = IsSuccess(responses[0]) && (int)responses[1]["code"]! is 0 or (>= 400 and not 409);
        if (FindsOnlyRefusals && !isNewRefusal)
        {
            return [];
        }

        List<Mismatch> found = Mismatch.Find(step, responses[0], responses[1]);
        findings.AddWording(origin, found);
        return found.FindAll(static mismatch => !mismatch.IsWording);
    }

    private async Task<List<(Mismatch Mismatch, RecordedCase Case)>> ExploreAsync(IStepSource generator, string origin)
    {
        await using CaseRun left = new(upstream), right = new(keelson);
        List<(Mismatch, RecordedCase)> found = [];
        List<Step> history = [];
        foreach (Step step in generator.Make())
        {
            JsonNode[] responses = await Task.WhenAll(left.SendAsync(step), right.SendAsync(step));
            generator.Observe(step, responses[0]);
            findings.Requests++;
            List<Mismatch> mismatches = Find(step, responses, origin);
            found.AddRange(mismatches.Select(each => (each, new RecordedCase([.. history, step], responses[0]))));
            bool[] succeeded = [.. responses.Select(IsSuccess)];
            findings.Successes += succeeded[0] ? 1 : 0;
            var exchange = new Exchange(step, responses[0], responses[1]);
            string? defect = UpstreamDefects.Find(exchange);
            findings.AddDefect(defect);
            bool differs = mismatches.Count > 0 || succeeded[0] != succeeded[1] || defect is not null;
            if (((differs && succeeded.Contains(true)) || UpstreamDefects.DivergesUnseen(exchange))
                && !step.IsDryRun)
            {
                // The servers may hold different objects now.
                break;
            }

            if (succeeded[0] && !step.IsDryRun)
            {
                history.Add(step);
            }
        }

        return found;
    }

    private async Task ShrinkAsync(IReadOnlyList<Step> steps, Mismatch first, string origin)
    {
        (Mismatch Mismatch, RecordedCase Case)? last = null;
        async Task<bool> DiffersAsync(IReadOnlyList<Step> tried)
        {
            JsonNode[] responses = await SendAsync(tried);
            Mismatch? same = Find(tried[^1], responses, origin).Find(each => each.Signature == first.Signature);
            if (same is not null)
            {
                last = (same, new RecordedCase(tried, responses[0]));
            }

            return same is not null;
        }

        bool isStable = await DiffersAsync(steps);
        if (isStable)
        {
            steps = await new Shrinker(steps, DiffersAsync, Tries).RunAsync();
        }

        for (int count = Math.Min(RepeatsMax, Tries / 10); isStable && count > 0; count--)
        {
            isStable = await DiffersAsync(steps);
        }

        if (isStable)
        {
            findings.Add(origin, last!.Value.Mismatch, last.Value.Case);
        }
        else
        {
            findings.AddUnstable(origin, first);
        }
    }

    private Task<JsonNode[]> SendAsync(IReadOnlyList<Step> steps) =>
        Task.WhenAll(CaseRun.ReplayAsync(upstream, steps), CaseRun.ReplayAsync(keelson, steps));
}
