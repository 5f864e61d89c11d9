using Keelson.Cel;

namespace Keelson.Validation.Admissionregistration;

/// <summary>A compiled expression of a webhook or a policy.</summary>
/// <param name="Source">As it was written.</param>
/// <param name="Program">Null if it has a fault.</param>
/// <param name="Fault">In upstream's words.</param>
internal sealed record AdmissionExpression(string Source, CelProgram? Program, string Fault = "")
{
    /// <summary>Upstream reports a wrong constant as an internal error.</summary>
    public bool IsFaultInternal { get; init; }

    public void Report(FieldPath field, FieldFaults faults)
    {
        if (IsFaultInternal)
        {
            faults.Internal(field, Fault);
        }
        else if (Program is null)
        {
            faults.Invalid(field, Source, Fault);
        }
    }
}
