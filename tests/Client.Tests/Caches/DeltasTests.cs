using Keelson.Client.Caches;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Caches;

/// <summary>Goal: a handler that was busy is told a shorter story that is still true.</summary>
public sealed class DeltasTests
{
    // "1" is a state that is set, "-" the deletion. The handler knows state 0 or nothing at the beginning.
    [TestCase("", "1", "+x1")]
    [TestCase("", "1 2 3", "+x3")]
    [TestCase("0", "1 2", "x0>x2")]
    [TestCase("0", "-", "-x0")]
    [TestCase("0", "1 -", "x0>x1 -x1")]
    [TestCase("", "1 -", "+x1 -x1")]
    [TestCase("0", "- 1 2", "-x0 +x2")]
    [TestCase("0", "1 - 2 3", "x0>x1 -x1 +x3")]
    [TestCase("0", "- 1 -", "x0>x1 -x1")]
    [TestCase("0", "1 - 2 - 3 - 4", "x0>x3 -x3 +x4")]
    [TestCase("", "1 - 2 -", "+x2 -x2")]
    public void Backlog_IsFolded(string known, string changes, string told)
    {
        var handler = new RecordingHandler();
        ConfigMap? state = known.Length == 0 ? null : NewMap(known);
        if (state is not null)
        {
            handler.View.Add("x", state);
        }

        Deltas<ConfigMap> deltas = default;
        foreach (string change in changes.Split(' '))
        {
            ConfigMap? next = change == "-" ? null : NewMap(change);
            deltas = deltas.Then(new Delta<ConfigMap>(state, next));
            state = next;
        }

        foreach (Delta<ConfigMap> delta in deltas.List())
        {
            delta.Notify(handler);
        }

        Assert.That(handler.Errors, Is.Empty);
        Assert.That(handler.ToString(), Is.EqualTo(told));
        Assert.That(handler.View.GetValueOrDefault("x"), Is.SameAs(state));
    }

    private static ConfigMap NewMap(string value)
    {
        var map = new ConfigMap { Data = new Dictionary<string, string> { ["value"] = value } };
        map.Metadata.Name = "x";
        map.Metadata.ResourceVersion = value;
        return map;
    }
}
