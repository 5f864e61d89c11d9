using System.Text.Json.Nodes;
using Keelson.Compare.Cases;

namespace Keelson.Compare.Running;

/// <summary>A request with both its responses.</summary>
/// <param name="Step">The request.</param>
/// <param name="Expected">The response of kube-apiserver.</param>
/// <param name="Actual">That of Keelson.</param>
internal sealed record Exchange(Step Step, JsonNode Expected, JsonNode Actual)
{
    /// <summary>0 if the stream broke.</summary>
    public int ExpectedCode => (int)Expected["code"]!;

    public int ActualCode => (int)Actual["code"]!;

    public string ExpectedMessage => Expected.TextAt("body.message");

    public string ActualMessage => Actual.TextAt("body.message");

    public string RequestText => Step.Body.Text();

    /// <summary>Whether the response is an internal error or a broken stream.</summary>
    public static bool IsFailure(JsonNode response) => (int)response["code"]! is 0 or 500;

    public bool IsMissing(string error) => ExpectedMessage.Contains(error) && !ActualMessage.Contains(error);

    public bool IsExtra(string error) => ActualMessage.Contains(error) && !ExpectedMessage.Contains(error);
}
