namespace Keelson.Validation.Core;

/// <summary>
/// Rules for events of both groups; the paths are those of the core group (kubernetes,
/// pkg/apis/core/validation/events.go: legacyValidateEvent).
/// </summary>
internal static class EventTextRules
{
    private const int ShortTextMax = 128;
    private const int MessageMax = 1024;

    public static void CheckReporter(string controller, string instance, FieldFaults faults)
    {
        FieldPath field = FieldPath.Of("reportingController");
        if (controller.Length == 0)
        {
            faults.Required(field);
        }

        faults.InvalidIf(field, controller, Names.FaultsOfQualifiedName(controller));
        CheckShortText(instance, "reportingInstance", faults);
    }

    public static void CheckText(string action, string reason, string message, FieldFaults faults)
    {
        CheckShortText(action, "action", faults);
        CheckShortText(reason, "reason", faults);
        CheckLength(message, "message", MessageMax, faults);
    }

    public static void CheckNamespace(string name, string other, bool isNew, FieldFaults faults)
    {
        bool fits = other.Length == 0
            ? name is "" or "default" || (isNew && name == "kube-system")
            : isNew || name == other;
        if (!fits)
        {
            faults.Invalid(FieldPath.Of("involvedObject", "namespace"), other, "does not match event.namespace");
        }
    }

    private static void CheckShortText(string text, string name, FieldFaults faults)
    {
        if (text.Length == 0)
        {
            faults.Required(FieldPath.Of(name));
        }

        CheckLength(text, name, ShortTextMax, faults);
    }

    private static void CheckLength(string text, string name, int lengthMax, FieldFaults faults)
    {
        if (text.Length > lengthMax)
        {
            faults.Invalid(FieldPath.Of(name), "", $"can have at most {lengthMax} characters");
        }
    }
}
