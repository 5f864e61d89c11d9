using Keelson.ApiServer.Admission.Matching;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>A validation that a request fails, or an error while evaluating it.</summary>
internal sealed record PolicyFinding(string Message, string Reason)
{
    public const string Invalid = "Invalid";

    /// <summary>The policy's failurePolicy decides whether it counts.</summary>
    public bool IsError { get; private init; }

    /// <summary>Unless the finding is ignored, it denies the request, whatever the binding's actions.</summary>
    public bool IsDenial { get; init; }

    /// <summary>The validation's index in the policy.</summary>
    public int Index { get; init; }

    public int Code => Reason switch
    {
        "Unauthorized" => 401,
        "Forbidden" => 403,
        "RequestEntityTooLarge" => 413,
        _ => 422,
    };

    /// <summary>The value of the metric label.</summary>
    public string ErrorType => !IsError ? "no_error"
        : Message.EndsWith(ExpressionInput.OverBudget, StringComparison.Ordinal) ? "out_of_budget"
        : Message.StartsWith(ExpressionInput.NotCompiled, StringComparison.Ordinal) ? "compile_error"
        : "invalid_error";

    public static PolicyFinding OfError(string message) => new(message, Invalid) { IsError = true };

    /// <param name="what">"policy" or "binding".</param>
    /// <param name="why">What is wrong with it.</param>
    public static PolicyFinding OfSetup(string what, string why) =>
        OfError($"failed to configure {what}: {why}") with { IsDenial = true };
}
