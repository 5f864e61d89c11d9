using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.Objects.Tests;

/// <summary>
/// Goal: defaults equal those of Kubernetes v1.34 (pkg/apis/*/v*/defaults.go), field by field. testdata/defaults.txt
/// has the cases: kind, input and result.
/// </summary>
public sealed class DefaultsTests
{
    private const string CaseMark = "--- ";
    private const string ResultMark = "becomes";

    private static readonly string[] Lines =
        File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "testdata", "defaults.txt"));

    [TestCaseSource(nameof(Cases))]
    public void Apply_WhatWasSaid_IsCompletedAsUpstreamDoes(string kindName, string given, string expected)
    {
        ApiDocument value = Read(kindName, given);
        ObjectDefaults.Apply(value, KubernetesVersion.Oldest);
        JsonObject found = JsonNode.Parse(Documents.Write(value))!.AsObject();
        JsonObject wanted = JsonNode.Parse(expected)!.AsObject();
        foreach ((string name, JsonNode? part) in wanted)
        {
            Assert.That(
                JsonNode.DeepEquals(found[name], part), Is.True, () => $"{name}: {found[name]?.ToJsonString()}");
        }
    }

    [TestCaseSource(nameof(Cases))]
    public void Apply_Again_ChangesNothing(string kindName, string given, string expected)
    {
        ApiDocument value = Read(kindName, given);
        ObjectDefaults.Apply(value);
        string once = Documents.Write(value);
        ObjectDefaults.Apply(value);
        Assert.That(Documents.Write(value), Is.EqualTo(once), expected);
    }

    // Applying defaults succeeds for every object and is idempotent.
    [TestCaseSource(typeof(Scheme), nameof(Scheme.Kinds))]
    public void Apply_FilledObject_IsStableFromTheFirstTime(KindDescription kind)
    {
        ApiDocument value = ObjectJson.Read(kind, Encoding.UTF8.GetBytes(FilledDocument.Of(kind).ToJsonString()));
        ObjectDefaults.Apply(value);
        ApiDocument once = value.Clone();
        ObjectDefaults.Apply(value);
        Assert.That(value.DeepEquals(once), Is.True);
    }

    private static IEnumerable<TestCaseData> Cases()
    {
        for (int start = 0; start < Lines.Length; start++)
        {
            if (!Lines[start].StartsWith(CaseMark, StringComparison.Ordinal))
            {
                continue;
            }

            string[] title = Lines[start][CaseMark.Length..].Split(": ", 2);
            string[] body = [.. Lines[(start + 1)..].TakeWhile(
                line => !line.StartsWith(CaseMark, StringComparison.Ordinal))];
            int middle = Array.IndexOf(body, ResultMark);
            yield return new TestCaseData(
                title[0], string.Join('\n', body[..middle]), string.Join('\n', body[(middle + 1)..]))
                .SetArgDisplayNames(title);
        }
    }

    private static ApiDocument Read(string kindName, string json) =>
        ObjectJson.Read(Scheme.Kinds.Single(kind => kind.ToString() == kindName), Encoding.UTF8.GetBytes(json));
}
