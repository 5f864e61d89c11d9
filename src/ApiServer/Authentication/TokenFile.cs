using System.Security.Cryptography;
using System.Text;
using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Static tokens from a file, read once at the start. Each line has the form <c>token,user,uid,"group1,group2"</c>; the
/// groups are optional (apiserver, pkg/authentication/token/tokenfile).
/// </summary>
internal sealed class TokenFile : IAuthenticator
{
    private const int ColumnsMin = 3;

    /// <summary>By the hashes of tokens, so that the time of a lookup reveals nothing about them.</summary>
    private readonly Dictionary<string, UserInfo> _users = [];

    /// <exception cref="FormatException">A line is invalid. The message has its number but not the token.</exception>
    public TokenFile(IEnumerable<string> lines)
    {
        int number = 0;
        foreach (string line in lines)
        {
            number++;
            if (line.Trim().Length > 0)
            {
                Add(Split(line), number);
            }
        }
    }

    public ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation) =>
        new(_users.TryGetValue(Hash(token), out UserInfo? user) ? new TokenResult(user) : null);

    private void Add(List<string> columns, int number)
    {
        if (columns.Count < ColumnsMin || columns[1].Length == 0)
        {
            throw new FormatException(
                $"line {number} of the token file: expected token,user,uid and perhaps \"group1,group2\"");
        }

        string[] groups = columns.Count == ColumnsMin
            ? []
            : columns[ColumnsMin].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        UserInfo user = new UserInfo(columns[1], groups) { Uid = columns[2] }.AsAuthenticated();
        // As in kube-apiserver, a line without a token is skipped, and the last line of a token wins.
        if (columns[0].Length > 0)
        {
            _users[Hash(columns[0])] = user;
        }
    }

    private static string Hash(string token) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    /// <summary>Columns can be quoted; a quote inside is doubled (RFC 4180).</summary>
    private static List<string> Split(string line)
    {
        List<string> columns = [];
        var column = new StringBuilder();
        bool isQuoted = false;
        for (int index = 0; index < line.Length; index++)
        {
            char character = line[index];
            if (character == '"')
            {
                bool isDoubled = isQuoted && index + 1 < line.Length && line[index + 1] == '"';
                column.Append(isDoubled ? "\"" : "");
                index += isDoubled ? 1 : 0;
                isQuoted = isDoubled || !isQuoted;
            }
            else if (character == ',' && !isQuoted)
            {
                columns.Add(column.ToString().Trim());
                column.Clear();
            }
            else
            {
                column.Append(character);
            }
        }

        return [.. columns, column.ToString().Trim()];
    }
}
