using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>Takes steps, options and fields out of a case for as long as its last step still differs.</summary>
internal sealed class Shrinker(IReadOnlyList<Step> original, Func<IReadOnlyList<Step>, Task<bool>> differs, int tries)
{
    /// <summary>Without these a request would mean other objects, or store what must not be stored.</summary>
    private static readonly string[] Essential =
        ["/apiVersion", "/kind", "/metadata", "/metadata/name", "dryRun", "fieldSelector"];

    private List<Step> _steps = [.. original];

    public async Task<IReadOnlyList<Step>> RunAsync()
    {
        for (int size = _steps.Count - 1; size > 0; size = size == 1 ? 0 : (size + 1) / 2)
        {
            for (int end = _steps.Count - 1; end > 0; end -= size)
            {
                await TryAsync([.. _steps[..Math.Max(0, end - size)], .. _steps[end..]]);
            }
        }

        for (int index = _steps.Count - 1; index >= 0; index--)
        {
            await ShrinkOptionsAsync(index);
            await ShrinkBodyAsync(index);
        }

        return _steps;
    }

    private async Task ShrinkOptionsAsync(int index)
    {
        await TryAsync(index, _steps[index] with { Accept = Step.Json });
        if (_steps[index].Method != "PATCH")
        {
            await TryAsync(index, _steps[index] with { ContentType = Step.Json });
        }

        foreach (string option in _steps[index].Path.Split('?', '&').Skip(1)
            .Where(static each => !Essential.Contains(each.Split('=')[0])))
        {
            Step step = _steps[index];
            string query = string.Join('&', step.Path.Split('?', '&').Skip(1).Except([option]));
            await TryAsync(index, step with { Path = $"{step.Resource}?{query}".TrimEnd('?') });
        }
    }

    private async Task ShrinkBodyAsync(int index)
    {
        for (int place = 1; tries > 0 && _steps[index].Body?.DeepClone().Tree() is { } nodes && place < nodes.Count;)
        {
            // An empty list would often show a defect of kube-apiserver in place of the difference.
            bool isEssential =
                Essential.Contains(nodes[place].Pointer()) || nodes[place].Parent is JsonArray { Count: 1 };
            nodes[place].Detach();
            place += !isEssential && await TryAsync(index, _steps[index] with { Body = nodes[0] }) ? 0 : 1;
        }
    }

    private async Task<bool> TryAsync(int index, Step step) =>
        step != _steps[index] && await TryAsync([.. _steps[..index], step, .. _steps[(index + 1)..]]);

    private async Task<bool> TryAsync(List<Step> steps)
    {
        bool isKept = tries-- > 0 && await differs(steps);
        if (isKept)
        {
            _steps = steps;
        }

        return isKept;
    }
}
