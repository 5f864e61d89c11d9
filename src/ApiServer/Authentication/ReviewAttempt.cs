namespace Keelson.ApiServer.Authentication;

/// <summary>One call of a review webhook.</summary>
/// <param name="Result">One of the constants (apiserver, plugin/pkg/authorizer/webhook/webhook.go).</param>
/// <param name="IsLast">No retry follows.</param>
internal readonly record struct ReviewAttempt(string Result, TimeSpan Elapsed, bool IsLast)
{
    public const string Success = "success";
    public const string Canceled = "canceled";
    public const string Timeout = "timeout";
    public const string Error = "error";
}
