using Keelson.Objects.AppsV1;

namespace Keelson.Validation.Apps;

/// <summary>
/// kubernetes, pkg/apis/apps/validation: ValidateControllerRevisionCreate, ValidateControllerRevisionUpdate.
/// </summary>
internal sealed class ControllerRevisionRules : RulesOf<ControllerRevision>
{
    private static readonly FieldPath Data = FieldPath.Of("data");

    protected override void Check(ControllerRevision value, FieldFaults errors)
    {
    }

    protected override void CheckNew(ControllerRevision value, FieldFaults errors)
    {
        if (value.Data is null)
        {
            errors.Required(Data, "data is mandatory");
        }
        else if (value.Data.Utf8.Span is not [(byte)'{', ..])
        {
            errors.Required(Data, "data must be a valid JSON object");
        }

        CheckNumber(value, errors);
    }

    /// <summary>The data is immutable.</summary>
    protected override void CheckChange(ControllerRevision value, ControllerRevision before, FieldFaults errors)
    {
        if (!Equals(value.Data, before.Data))
        {
            errors.Immutable(Data, FieldValue.Of(value.Data, Objects.Codecs.RawJsonCodec.WriteJson));
        }

        CheckNumber(value, errors);
    }

    private static void CheckNumber(ControllerRevision value, FieldFaults errors) =>
        errors.InvalidIfNegative(FieldPath.Of("revision"), value.Revision);
}
