using System.Text.Json.Nodes;

namespace Keelson.Store;

/// <summary>For the functions that <see cref="StoreCollection{T}.Version"/> takes.</summary>
public static class MigrationExtensions
{
    /// <summary>Gives a member another name. Does nothing if the object does not have it.</summary>
    /// <param name="json">The object.</param>
    /// <param name="name">The member's name as it is stored, that is, after a naming policy.</param>
    /// <param name="newName">Its new name as it is stored. A member that has this name already is replaced.</param>
    /// <exception cref="ArgumentException">The object has the name only in another case or with separators.</exception>
    public static void Rename(this JsonObject json, string name, string newName)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (json.TryGetPropertyValue(name, out JsonNode? value))
        {
            json.Remove(name);
            json[newName] = value;
            return;
        }

        foreach ((string stored, _) in json)
        {
            if (stored != newName && LettersOf(stored).Equals(LettersOf(name), StringComparison.OrdinalIgnoreCase))
            {
                throw new ArgumentException(
                    $"expected the member \"{name}\", found \"{stored}\": give both names as they are stored",
                    nameof(name));
            }
        }
    }

    /// <summary>What the naming policies of System.Text.Json keep of a name, apart from its case.</summary>
    private static string LettersOf(string name) => name.Replace("_", "").Replace("-", "");
}
