using System.Text;
using Keelson.Objects.StorageV1;

namespace Keelson.Validation.Storage;

/// <summary>
/// kubernetes, pkg/apis/storage/validation: ValidateVolumeAttachment, ValidateVolumeAttachmentUpdate.
/// </summary>
internal sealed class VolumeAttachmentRules : RulesOf<VolumeAttachment>
{
    private const int MetadataBytesMax = 256 * 1024;
    private const int MessageBytesMax = 1024;

    private static readonly FieldPath Spec = FieldPath.Of("spec");

    protected override void Check(VolumeAttachment value, FieldFaults errors)
    {
        const string OneSource = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
        VolumeAttachmentSource source = value.Spec.Source;
        FieldPath field = Spec.Child("source");
        if (value.Spec.Attacher.Length == 0)
        {
            errors.Required(Spec.Child("attacher"));
        }

        if (source is { InlineVolumeSpec: null, PersistentVolumeName: null })
        {
            errors.Required(field, OneSource);
        }
        else if (source is { InlineVolumeSpec: not null, PersistentVolumeName: not null })
        {
            errors.Forbidden(field, OneSource);
        }
        else if (source.PersistentVolumeName?.Length == 0)
        {
            errors.Required(field.Child("persistentVolumeName"), "must specify non empty persistentVolumeName");
        }
        else if (source.InlineVolumeSpec is { } inline)
        {
            Core.PersistentVolumeRules.CheckInline(inline, field.Child("inlineVolumeSpec"), errors.Strict);
        }

        errors.InvalidIf(Spec.Child("nodeName"), value.Spec.NodeName, Names.FaultsOfSubdomain(value.Spec.NodeName));
    }

    /// <summary>These rules are newer than many existing objects, so updates are not checked for them.</summary>
    protected override void CheckNew(VolumeAttachment value, FieldFaults errors)
    {
        CheckWhole(value, errors);
        VolumeSourceRules.CheckDriver(value.Spec.Attacher, Spec.Child("attacher"), errors);
        if (value.Spec.Source.PersistentVolumeName is { } name)
        {
            errors.InvalidIf(
                Spec.Child("source").Child("persistentVolumeName"), name, Names.FaultsOfSubdomain(name));
        }
    }

    protected override void CheckChange(VolumeAttachment value, VolumeAttachment before, FieldFaults errors)
    {
        CheckWhole(value, errors);
        if (!value.Spec.DeepEquals(before.Spec))
        {
            errors.Immutable(Spec, FieldValue.Of(value.Spec, VolumeAttachmentSpec.WriteJson));
        }
    }

    protected override void CheckStatusChange(VolumeAttachment value, VolumeAttachment before, FieldFaults errors)
    {
        int bytes = (value.Status.AttachmentMetadata ?? [])
            .Sum(static entry => Encoding.UTF8.GetByteCount(entry.Key) + Encoding.UTF8.GetByteCount(entry.Value));
        if (bytes > MetadataBytesMax)
        {
            errors.Strict.TooLong(FieldPath.Of("status", "attachmentMetadata"), MetadataBytesMax);
        }

        CheckError(value.Status.AttachError, FieldPath.Of("status", "attachError"), errors);
        CheckError(value.Status.DetachError, FieldPath.Of("status", "detachError"), errors);
    }

    private static void CheckError(VolumeError? error, FieldPath field, FieldFaults errors)
    {
        if (error is not null && Encoding.UTF8.GetByteCount(error.Message) > MessageBytesMax)
        {
            errors.Strict.TooLong(field.Child("message"), MessageBytesMax);
        }
    }
}
