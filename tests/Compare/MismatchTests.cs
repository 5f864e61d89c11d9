using System.Text.Json.Nodes;
using Keelson.Compare.Cases;
using Keelson.Compare.Running;
using NUnit.Framework;

namespace Keelson.Compare;

/// <summary>Goal: a comparison fails for what CONTRIBUTING.md promises, and only reports other wording.</summary>
internal sealed class MismatchTests
{
    private static readonly Step Request = new("POST", "/api/v1/namespaces/n/pods", new JsonObject());

    [TestCase(422, "spec.a", "FieldValueInvalid", "other words", 0)]
    [TestCase(400, "spec.a", "FieldValueInvalid", "other words", 1)]
    [TestCase(422, "spec.b", "FieldValueInvalid", "words", 1)]
    [TestCase(422, "spec.a", "FieldValueRequired", "words", 1)]
    [TestCase(422, "spec.a", "FieldValueInvalid", "field is immutable", 1)]
    public void Difference_IsReported_AndCountsUnlessItIsWording(
        int code, string field, string reason, string message, int count)
    {
        using var log = new StringWriter();
        var findings = new Findings(log, TextWriter.Null);
        JsonNode expected = Refusal(422, "spec.a", "FieldValueInvalid", "words");

        List<Mismatch> found = Mismatch.Find(Request, expected, Refusal(code, field, reason, message));
        findings.AddWording("case", found);

        Assert.That(found.Count(static each => !each.IsWording), Is.EqualTo(count));
        Assert.That(log.ToString().Contains("wording"), Is.EqualTo(count == 0));
        Assert.That(findings.Count, Is.Zero);
    }

    [TestCase(422, 0)]
    [TestCase(500, 1)]
    [TestCase(0, 1)]
    public void UpstreamsFailure_ExcusesNoFailureOfKeelson(int code, int count)
    {
        JsonNode expected = Failure(500, "failed to create typed live object");

        List<Mismatch> found = Mismatch.Find(Request, expected, Failure(code, "see the server's log"));

        Assert.That(found.Count(static each => !each.IsWording), Is.EqualTo(count));
    }

    private static JsonObject Failure(int code, string message) =>
        new() { ["code"] = code, ["body"] = new JsonObject { ["message"] = message } };

    private static JsonObject Refusal(int code, string field, string reason, string message)
    {
        JsonObject response = Failure(code, $"Pod is invalid: {message}");
        var cause = new JsonObject { ["field"] = field, ["reason"] = reason, ["message"] = message };
        response["body"]!["details"] = new JsonObject { ["causes"] = new JsonArray(cause) };
        return response;
    }
}
