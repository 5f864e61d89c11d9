namespace Keelson.Objects.Rules;

/// <summary>A validation error of one field, as clients receive it.</summary>
/// <param name="Reason">"FieldValueInvalid", for example; for programs.</param>
/// <param name="Field">The field's path.</param>
/// <param name="Message">For people; without the path.</param>
internal sealed record FieldFault(string Reason, string Field, string Message)
{
    /// <summary>A cluster with lenient validation only warns about this error.</summary>
    internal bool IsTolerated { get; init; }
}
