using System.Text;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>Who manages the fields of an ordinary write (apiserver, pkg/endpoints/handlers/create.go).</summary>
internal static class ManagerNames
{
    /// <summary>apimachinery, apis/meta/v1/validation: FieldManagerMaxLength.</summary>
    public const int BytesMax = 128;

    /// <param name="asked">The parameter fieldManager; may be empty.</param>
    /// <param name="userAgent">The part before the version names the program.</param>
    public static string Of(string asked, string userAgent)
    {
        if (asked.Length > 0)
        {
            return asked;
        }

        var name = new StringBuilder();
        int bytes = 0;
        foreach (Rune rune in userAgent.EnumerateRunes())
        {
            bytes += Rune.IsControl(rune) ? 0 : rune.Utf8SequenceLength;
            if (rune.Value == '/' || bytes > BytesMax)
            {
                break;
            }

            name.Append(Rune.IsControl(rune) ? "" : rune.ToString());
        }

        return name.Length > 0 ? name.ToString() : "unknown";
    }
}
