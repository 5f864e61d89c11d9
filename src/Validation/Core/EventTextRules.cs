namespace Keelson.Validation.Core;

/// <summary>
/// Rules for events of both groups; the paths are those of the core group (kubernetes,
/// pkg/apis/core/validation/events.go: legacyValidateEvent).
/// </summary>
internal static class EventTextRules
{
    private const int ShortTextMax = 128;
    private const int MessageMax = 1024;

    public static void CheckReporter(string name, string controller, string instance, FieldFaults errors)
    {
        FieldPath field = FieldPath.Of(name);
        if (controller.Length == 0)
        {
            errors.Required(field);
        }

        errors.InvalidIf(field, controller, Names.FaultsOfQualifiedName(controller));
        CheckShortText(instance, "reportingInstance", errors);
    }

    public static void CheckText(string action, string reason, string message, FieldFaults errors)
    {
        CheckShortText(action, "action", errors);
        CheckShortText(reason, "reason", errors);
        CheckLength(message, "message", MessageMax, errors);
    }

    public static void CheckNamespace(string name, string other, bool isNew, FieldFaults errors)
    {
        bool fits = other.Length == 0
            ? name is "" or "default" || (isNew && name == "kube-system")
            : isNew || name == other;
        if (!fits)
        {
            errors.Invalid(FieldPath.Of("involvedObject", "namespace"), other, "does not match event.namespace");
        }
    }

    private static void CheckShortText(string text, string name, FieldFaults errors)
    {
        if (text.Length == 0)
        {
            errors.Required(FieldPath.Of(name));
        }

        CheckLength(text, name, ShortTextMax, errors);
    }

    private static void CheckLength(string text, string name, int lengthMax, FieldFaults errors)
    {
        if (System.Text.Encoding.UTF8.GetByteCount(text) > lengthMax)
        {
            errors.Invalid(FieldPath.Of(name), "", $"can have at most {lengthMax} characters");
        }
    }
}
