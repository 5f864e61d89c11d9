using Keelson.Objects.Json;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Validation.Networking;

/// <summary>kubernetes, pkg/apis/networking/validation: ValidateIPAddress, ValidateIPAddressUpdate.</summary>
internal sealed class IPAddressRules : RulesOf<IPAddress>
{
    private static readonly FieldPath Parent = FieldPath.Of("spec", "parentRef");

    protected override void Check(IPAddress value, FieldFaults faults)
    {
        if (value.Spec.ParentRef is not { } parent)
        {
            faults.Required(Parent);
            return;
        }

        if (parent.Group.Length > 0)
        {
            faults.InvalidIf(Parent.Child("group"), parent.Group, Names.FaultsOfSubdomain(parent.Group));
        }

        CheckName(parent.Resource, Parent.Child("resource"), faults);
        CheckName(parent.Name, Parent.Child("name"), faults);
        faults.InvalidIf(Parent.Child("namespace"), parent.Namespace, Names.FaultsOfPathSegment(parent.Namespace));
    }

    protected override void CheckChange(IPAddress value, IPAddress before, FieldFaults faults)
    {
        CheckWhole(value, faults);
        if (!ParentReference.AreEqual(value.Spec.ParentRef, before.Spec.ParentRef))
        {
            faults.Immutable(Parent, FieldValue.Of(value.Spec.ParentRef, WriteAsGo));
        }
    }

    /// <summary>Upstream prints the Go structure, whose field names differ from those in JSON.</summary>
    private static void WriteAsGo(JsonWriter json, ParentReference parent)
    {
        json.Raw("{\"Group\":"u8);
        json.Text(parent.Group);
        json.Raw(",\"Resource\":"u8);
        json.Text(parent.Resource);
        json.Raw(",\"Namespace\":"u8);
        json.Text(parent.Namespace);
        json.Raw(",\"Name\":"u8);
        json.Text(parent.Name);
        json.Raw("}"u8);
    }

    private static void CheckName(string name, FieldPath field, FieldFaults faults)
    {
        if (name.Length == 0)
        {
            faults.Required(field);
        }
        else
        {
            faults.InvalidIf(field, name, Names.FaultsOfPathSegment(name));
        }
    }
}
