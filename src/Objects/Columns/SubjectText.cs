using Keelson.Objects.RbacV1;

namespace Keelson.Objects.Columns;

/// <summary>Formats the subjects of role bindings.</summary>
internal static class SubjectText
{
    public static string Users(List<Subject>? subjects) => Names(subjects, "User");

    public static string Groups(List<Subject>? subjects) => Names(subjects, "Group");

    public static string ServiceAccounts(List<Subject>? subjects) => Names(subjects, "ServiceAccount");

    private static string Names(List<Subject>? subjects, string kind) => string.Join(
        ", ",
        (subjects ?? []).Where(subject => subject.Kind == kind).Select(static subject =>
            subject.Kind == "ServiceAccount" ? $"{subject.Namespace}/{subject.Name}" : subject.Name));
}
