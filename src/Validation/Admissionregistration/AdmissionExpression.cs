using Keelson.Cel;

namespace Keelson.Validation.Admissionregistration;

/// <summary>A compiled expression of a webhook or a policy.</summary>
/// <param name="Source">The expression as it was written.</param>
/// <param name="Program">Null if the expression has an error.</param>
/// <param name="Error">In upstream's words.</param>
internal sealed record AdmissionExpression(string Source, CelProgram? Program, string Error = "")
{
    /// <summary>Upstream reports a wrong constant as an internal error.</summary>
    public bool IsErrorInternal { get; init; }

    public void Report(FieldPath field, FieldFaults errors)
    {
        if (IsErrorInternal)
        {
            errors.Internal(field, Error);
        }
        else if (Program is null)
        {
            errors.Invalid(field, Source, Error);
        }
    }
}
