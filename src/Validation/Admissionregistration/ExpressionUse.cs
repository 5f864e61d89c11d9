namespace Keelson.Validation.Admissionregistration;

/// <summary>What an expression of a webhook or a policy is for. That decides its type and what it sees.</summary>
internal enum ExpressionUse
{
    /// <summary>A match condition or a validation.</summary>
    Condition,
    Message,
    Annotation,
    Variable,
    ApplyConfiguration,
    JsonPatch,
}
