using Keelson.Cel.Values;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>A validation that a request fails, or an error while evaluating it.</summary>
internal sealed record PolicyFinding(string Message, string Reason)
{
    public const string Invalid = "Invalid";

    /// <summary>The policy's failurePolicy decides whether it counts.</summary>
    public bool IsError => Error is not null;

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
    public string ErrorType => TypeOf(Error);

    private CelError? Error { get; init; }

    /// <inheritdoc cref="ErrorType"/>
    public static string TypeOf(CelError? error) => error?.Kind switch
    {
        null => "no_error",
        CelErrorKind.OverBudget => "out_of_budget",
        CelErrorKind.NotCompiled => "compile_error",
        _ => "invalid_error",
    };

    public static PolicyFinding OfError(CelError error) => new(error.Message, Invalid) { Error = error };

    /// <param name="what">"policy" or "binding".</param>
    /// <param name="why">What is wrong with it.</param>
    public static PolicyFinding OfSetup(string what, string why) =>
        OfError(new($"failed to configure {what}: {why}")) with { IsDenial = true };
}
